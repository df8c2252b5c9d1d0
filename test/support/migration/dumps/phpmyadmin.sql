-- phpMyAdmin SQL Dump
-- version 5.2.1
--
-- Written for these tests in the layout of phpMyAdmin's export from MariaDB: keys follow the rows,
-- views have stand-in tables, and nothing is dropped first.
--
-- Host: 127.0.0.1
-- Server version: 10.4.32-MariaDB
-- PHP Version: 8.2.12

SET SQL_MODE = "NO_AUTO_VALUE_ON_ZERO";
START TRANSACTION;
SET time_zone = "+00:00";


/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;
/*!40101 SET @OLD_CHARACTER_SET_RESULTS=@@CHARACTER_SET_RESULTS */;
/*!40101 SET @OLD_COLLATION_CONNECTION=@@COLLATION_CONNECTION */;
/*!40101 SET NAMES utf8mb4 */;

--
-- Database: `blog`
--

DELIMITER $$
--
-- Procedures
--
CREATE DEFINER=`root`@`localhost` PROCEDURE `count_posts` (OUT `n` INT)   BEGIN
  SELECT COUNT(*) INTO n FROM post;
END$$

DELIMITER ;

-- --------------------------------------------------------

--
-- Table structure for table `author`
--

CREATE TABLE `author` (
  `id` int(11) NOT NULL,
  `name` varchar(40) NOT NULL,
  `bio` text NOT NULL DEFAULT 'none',
  `token` char(36) NOT NULL DEFAULT uuid(),
  `since` date NOT NULL DEFAULT current_timestamp(),
  `seen` timestamp NOT NULL DEFAULT current_timestamp() ON UPDATE current_timestamp(),
  `avatar` blob DEFAULT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4;

--
-- Dumping data for table `author`
--

INSERT INTO `author` (`id`, `name`, `bio`, `token`, `since`, `seen`, `avatar`) VALUES
(1, 'Zoë', 'It''s; me\r\n', 'a', '2020-01-01', '2020-01-01 00:00:00', 0x00ff27),
(2, 'Straße', '', 'b', '0000-00-00', '2020-01-01 00:00:00', NULL),
(3, 'Strasse', '', 'c', '2020-01-01', '2020-01-01 00:00:00', NULL);

-- --------------------------------------------------------

--
-- Table structure for table `post`
--

CREATE TABLE `post` (
  `id` int(11) NOT NULL,
  `author_id` int(11) NOT NULL,
  `title` varchar(80) NOT NULL
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_uca1400_ai_ci;

INSERT INTO `post` (`id`, `author_id`, `title`) VALUES
(1, 1, 'First');

--
-- Triggers `post`
--
DELIMITER $$
CREATE TRIGGER `trim_title` BEFORE INSERT ON `post` FOR EACH ROW SET NEW.title = TRIM(NEW.title)
$$
DELIMITER ;

-- --------------------------------------------------------

--
-- Stand-in structure for view `titles`
-- (See below for the actual view)
--
CREATE TABLE `titles` (
`title` varchar(80)
);

-- --------------------------------------------------------

--
-- Table structure for table `visit`
--

CREATE TABLE `visit` (
  `id` int(11) NOT NULL
) ENGINE=Aria DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci PAGE_CHECKSUM=1 TRANSACTIONAL=1 ROW_FORMAT=PAGE;

--
-- Structure for view `titles`
--
DROP TABLE IF EXISTS `titles`;

CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW `titles`  AS SELECT `post`.`title` AS `title` FROM `post` ;

--
-- Indexes for dumped tables
--

ALTER TABLE `author`
  ADD PRIMARY KEY (`id`),
  ADD UNIQUE KEY `name` (`name`);

ALTER TABLE `post`
  ADD PRIMARY KEY (`id`),
  ADD KEY `author_id` (`author_id`);

--
-- AUTO_INCREMENT for dumped tables
--

ALTER TABLE `post`
  MODIFY `id` int(11) NOT NULL AUTO_INCREMENT, AUTO_INCREMENT=2;

--
-- Constraints for dumped tables
--

ALTER TABLE `post`
  ADD CONSTRAINT `post_ibfk_1` FOREIGN KEY (`author_id`) REFERENCES `author` (`id`);
COMMIT;

/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;
/*!40101 SET CHARACTER_SET_RESULTS=@OLD_CHARACTER_SET_RESULTS */;
/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;
